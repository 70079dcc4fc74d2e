# SPDX-License-Identifier: Apache-2.0
# Generates the manual page of kafka-cli from the --help of every command. It relies on the layout in cli/help_format.cpp.
# Usage: cmake -DPROGRAM=kafka-cli -DPAGE=kafka-cli.1 [-DEMULATOR=...] -P kafka_manual.cmake
cmake_minimum_required(VERSION 3.25)

function(run_program result)
  execute_process(COMMAND ${EMULATOR} "${PROGRAM}" ${ARGN} OUTPUT_VARIABLE text COMMAND_ERROR_IS_FATAL ANY)
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

# Escapes text for roff, so that every character is printed as it is and commands can be copied from the page.
function(escape result text)
  string(REPLACE "\\" "\\e" text "${text}")
  string(REPLACE "-" "\\-" text "${text}")
  string(REPLACE "'" "\\(aq" text "${text}")
  string(REPLACE "\"" "\\(dq" text "${text}")
  string(REPLACE "`" "\\(ga" text "${text}")
  string(REPLACE "~" "\\(ti" text "${text}")
  string(REPLACE "^" "\\(ha" text "${text}")
  string(REPLACE "\n." "\n\\&." text "\n${text}")
  string(SUBSTRING "${text}" 1 -1 text)
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

# Converts the indented lines under a heading. Each entry is a name, followed by a description that starts in column 26.
function(convert_entries result text)
  string(REPEAT " " 26 margin)
  string(REGEX REPLACE "(\n  [^ \n]+( [^ \n]+)*)  +" "\\1\n${margin}" text "${text}")  # move descriptions to their own line
  string(REGEX REPLACE "\n      ([^ ])" " \\1" text "${text}")  # join long names that were wrapped
  string(REPLACE "\n${margin}" "\n" text "${text}")
  escape(text "${text}")
  string(REGEX REPLACE "\n  ([^\n]+)" "\n.TP\n.B \"\\1\"" text "${text}")
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

# Converts the end of a help text, which consists of prose and indented examples.
function(convert_footer result text)
  escape(text "\n${text}")
  string(REGEX REPLACE "((\n  [^\n]*)+)" "\n.PP\n.EX\\1\n.EE\n.PP" text "${text}")
  string(REGEX REPLACE "([^\n]\\.)\n([A-Z])" "\\1\n.PP\n\\2" text "${text}")
  string(REGEX REPLACE "\n(\\.PP\n)?$" "" text "${text}")
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

# Appends the help of one command to the page, followed by that of its subcommands. The command's words follow PARENT_FOOTER.
function(append_command parent_footer)
  run_program(help ${ARGN} --help)
  string(REGEX REPLACE "\n\n+" "\n\n" help "${help}")  # the spacing depends on the version of CLI11
  # A help text is a description, a usage line, lists with a heading each, and a footer, separated by empty lines.
  if(NOT help MATCHES "^(([^\n]+\n)+)\n(Usage: )?([^\n]+)\n((\n[^\n]+:(\n  [^\n]+)+\n)*)\n(([^\n]+\n)+)$")
    message(FATAL_ERROR "asio-kafka: cannot parse the output of kafka-cli ${ARGN} --help:\n${help}")
  endif()
  set(lists "${CMAKE_MATCH_5}")
  set(footer "${CMAKE_MATCH_8}")
  escape(description "${CMAKE_MATCH_1}")
  escape(usage "${CMAKE_MATCH_4}")
  string(REGEX MATCHALL "\n  [a-z][a-z-]*" subcommands "${lists}")  # arguments are upper case, and options start with a dash

  set(own_footer "${footer}")
  if(ARGN)
    escape(title "kafka-cli;${ARGN}")
    list(JOIN title " " title)
    set(roff ".SS ${title}\n.B \"${usage}\"\n.PP\n${description}")
    # Leave out what the page has already said.
    string(REGEX REPLACE "\n  -h,[^\n]*" "" lists "${lists}")
    string(REGEX REPLACE "See kafka-cli --help [^\n]*\n" "" own_footer "${own_footer}")
    string(REPLACE "${parent_footer}" "" own_footer "${own_footer}")
  else()
    set(roff ".SH SYNOPSIS\n.B \"${usage}\"\n.SH DESCRIPTION\n${description}")
  endif()

  while(lists MATCHES "\n([^ \n][^\n]*):((\n  [^\n]+)+)\n(.*)")
    set(lists "${CMAKE_MATCH_4}")
    escape(heading "${CMAKE_MATCH_1}")
    convert_entries(entries "${CMAKE_MATCH_2}")
    string(APPEND roff ".PP\n.I \"${heading}\"${entries}\n")
  endwhile()
  if(NOT own_footer STREQUAL "")
    convert_footer(converted "${own_footer}")
    string(APPEND roff ".PP${converted}\n")
  endif()
  if(NOT ARGN)
    string(APPEND roff ".SH COMMANDS\n")
  endif()
  set_property(GLOBAL APPEND_STRING PROPERTY page "${roff}")

  foreach(subcommand IN LISTS subcommands)
    string(STRIP "${subcommand}" subcommand)
    append_command("${footer}" ${ARGN} ${subcommand})
  endforeach()
endfunction()

run_program(version --version)
string(STRIP "${version}" version)
escape(version "${version}")
append_command("")
get_property(page GLOBAL PROPERTY page)
# The page has no date, so that builds are reproducible. Hyphenation would split option names.
file(WRITE "${PAGE}" ".nr HY 0\n.TH KAFKA\\-CLI 1 \"\" \"${version}\" \"User Commands\"\n.nh\n.ad l\n"
  ".SH NAME\nkafka\\-cli \\- command\\-line client for Apache Kafka\n" "${page}")

# SPDX-License-Identifier: Apache-2.0
# kafka_hide_in_plugins(TARGET ARCHIVE): a MODULE library with hidden visibility exports nothing of this static library, so the linker
# can drop what it does not use. Other targets may rely on a SHARED library's copy, above all on its error categories, which compare
# by address. The property ASIO_KAFKA_HIDDEN of the linking target overrides the choice.
function(kafka_hide_in_plugins target archive)
  set(by_preset "$<STREQUAL:$<TARGET_PROPERTY:CXX_VISIBILITY_PRESET>,hidden>")
  set(hidden "$<OR:${by_preset},$<IN_LIST:-fvisibility=hidden,$<TARGET_PROPERTY:COMPILE_OPTIONS>>>")
  if(CMAKE_CXX_FLAGS MATCHES "-fvisibility=hidden")
    set(hidden 1)
  endif()
  set(plugin "$<AND:$<STREQUAL:$<TARGET_PROPERTY:TYPE>,MODULE_LIBRARY>,${hidden}>")
  set(choice "$<TARGET_PROPERTY:ASIO_KAFKA_HIDDEN>")
  set(hides "$<IF:$<STREQUAL:${choice},>,${plugin},$<BOOL:${choice}>>")
  # These are not exported: the installed package calls this function again, with its user's flags.
  target_compile_definitions(${target} INTERFACE "$<BUILD_INTERFACE:$<${hides}:KAFKA_NO_EXPORTS>>")
  target_link_options(${target} INTERFACE "$<BUILD_INTERFACE:$<${hides}:LINKER:--exclude-libs=${archive}>>")
endfunction()

# SPDX-License-Identifier: Apache-2.0
# cpack runs this on the staged files. Debian's policy wants a changelog in each package, and it and the manual pages compressed.
if(NOT CPACK_GENERATOR STREQUAL "DEB")
  return()
endif()

file(GLOB documents "${CPACK_TEMPORARY_DIRECTORY}/*/usr/share/man/man1/*.1")
file(GLOB folders LIST_DIRECTORIES true "${CPACK_TEMPORARY_DIRECTORY}/*/usr/share/doc/*")
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)  # or that of SOURCE_DATE_EPOCH
foreach(folder IN LISTS folders)
  if(EXISTS "${folder}/copyright")
    file(WRITE "${folder}/changelog" "${CPACK_PACKAGE_NAME} (${CPACK_PACKAGE_VERSION}) unstable; urgency=medium\n\n"
      "  * CHANGELOG.md in the source archive lists the changes.\n\n -- ${CPACK_PACKAGE_CONTACT}  ${date}\n")
    file(CHMOD "${folder}/changelog" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
    list(APPEND documents "${folder}/changelog")
  endif()
endforeach()
execute_process(COMMAND gzip --best --no-name ${documents} COMMAND_ERROR_IS_FATAL ANY)

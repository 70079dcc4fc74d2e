# SPDX-License-Identifier: Apache-2.0
# kafka_make_names_private(TARGET OBJECT...): private_names.sh rewrites the static library TARGET, which consists of these objects.
function(kafka_make_names_private target)
  # Xcode does not tell where the objects are, Meson omits steps after a build, and Windows has no sh.
  if(XCODE OR MESON_PS_LOADED OR CMAKE_HOST_WIN32)
    get_target_property(name ${target} OUTPUT_NAME)
    message(NOTICE "asio-kafka: lib${name}.a keeps its names in the namespace kafka if it is built with Xcode, with Meson or on Windows. "
                   "A program that links it must not define names of its own in that namespace.")
    return()
  endif()
  set(script "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/private_names.sh")
  set(list "${CMAKE_CURRENT_BINARY_DIR}/${target}-$<CONFIG>.objects")
  file(GENERATE OUTPUT "${list}" CONTENT "$<JOIN:$<FILTER:${ARGN},EXCLUDE,[.][gp]ch$>,\n>\n")
  add_custom_command(TARGET ${target} POST_BUILD
    COMMAND sh "${script}" $<TARGET_FILE:${target}> "${list}" "${CMAKE_AR}" "${CMAKE_RANLIB}" VERBATIM)
  set_property(TARGET ${target} APPEND PROPERTY LINK_DEPENDS "${script}")
endfunction()

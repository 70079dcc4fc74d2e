# SPDX-License-Identifier: Apache-2.0
# The libraries in another application's process and build. Each test is a process of its own, because its end matters.
find_package(Python3 REQUIRED COMPONENTS Interpreter)

function(guest_test name)
  add_test(NAME guest/${name} COMMAND ${ARGN})
  set_tests_properties(guest/${name} PROPERTIES LABELS guest TIMEOUT 300)
endfunction()

# guest_program(NAME LIBRARY...): from NAME.cpp. It is linked as an application is, so its copies of inline functions win.
function(guest_program name)
  add_executable(guest_${name} ${name}.cpp)
  set_target_properties(guest_${name} PROPERTIES CXX_EXTENSIONS OFF)
  target_link_libraries(guest_${name} PRIVATE asio_kafka_internal ${ARGN})
endfunction()

if(KAFKA_HAVE_TLS)
  guest_program(clients_at_exit asio_kafka_fake asio_kafka_registry)
  foreach(first IN ITEMS tls scram registry)
    guest_test(clients_work_in_a_global_destructor_after_${first}_has_used_openssl guest_clients_at_exit ${first})
  endforeach()
endif()
guest_program(kerberos_at_exit asio_kafka_client)
guest_test(the_exit_waits_for_a_kerberos_login_that_a_global_destructor_starts guest_kerberos_at_exit)

if(NOT KAFKA_STATIC)  # its objects have no machine code yet
  set(objects "")
  foreach(library IN LISTS KAFKA_PARTS ITEMS asio_kafka_rdkafka_objects)
    if(TARGET ${library})
      list(APPEND objects $<TARGET_OBJECTS:${library}>)
    endif()
  endforeach()
  guest_test(no_function_has_a_static_variable_that_is_destroyed_at_exit
    Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/destroyed_statics.py" ${objects} COMMAND_EXPAND_LISTS)
endif()

# Shared libraries are linked whole, and link-time optimization inlines the functions that the test looks for.
if(NOT BUILD_SHARED_LIBS AND NOT KAFKA_STATIC AND NOT KAFKA_FUZZ AND CMAKE_BUILD_TYPE STREQUAL "Release")
  guest_program(only_producer asio_kafka_minimal)
  guest_program(only_consumer asio_kafka_client)
  add_library(guest_hidden_plugin MODULE hidden_plugin.cpp)
  set_target_properties(guest_hidden_plugin PROPERTIES CXX_VISIBILITY_PRESET hidden)
  target_link_libraries(guest_hidden_plugin PRIVATE asio_kafka_producer)
  guest_test(a_plugin_with_hidden_visibility_exports_nothing_of_the_library Python3::Interpreter -B
    "${CMAKE_CURRENT_SOURCE_DIR}/hidden_plugin.py" $<TARGET_FILE:guest_hidden_plugin>)
  guest_program(errors_for_plugin asio_kafka_producer ${CMAKE_DL_LIBS})
  set_target_properties(guest_errors_for_plugin PROPERTIES ENABLE_EXPORTS ON)
  guest_test(a_plugin_with_its_own_copy_of_the_library_recognizes_the_errors_of_its_host guest_errors_for_plugin
    $<TARGET_FILE:guest_hidden_plugin>)
  guest_test(the_producer_library_has_the_whole_producer_and_none_of_the_applications_asio Python3::Interpreter -B
    "${CMAKE_CURRENT_SOURCE_DIR}/minimal_library.py" $<TARGET_FILE:asio_kafka_producer> $<TARGET_FILE:asio_kafka_client>
    producer load_properties)
  guest_test(the_minimal_library_has_the_whole_producer_and_consumer_and_none_of_the_applications_asio Python3::Interpreter -B
    "${CMAKE_CURRENT_SOURCE_DIR}/minimal_library.py" $<TARGET_FILE:asio_kafka_minimal> $<TARGET_FILE:asio_kafka_client>
    producer consumer transactional_processor records load_properties)
  guest_test(a_producer_and_a_consumer_do_not_link_the_machines_of_the_other Python3::Interpreter -B
    "${CMAKE_CURRENT_SOURCE_DIR}/linked_parts.py" $<TARGET_FILE:guest_only_producer> $<TARGET_FILE:guest_only_consumer>)
  if(TARGET asio_kafka_rdkafka_static)
    guest_program(only_rdkafka_producer asio_kafka_rdkafka_static)
    guest_test(a_producer_on_the_librdkafka_archive_links_neither_the_mock_cluster_nor_admin_calls Python3::Interpreter -B
      "${CMAKE_CURRENT_SOURCE_DIR}/linked_rdkafka_parts.py" $<TARGET_FILE:guest_only_rdkafka_producer>
      $<TARGET_FILE:asio_kafka_rdkafka_static>)
    guest_test(mock_brokers_without_the_mock_cluster_fail_with_the_remedy guest_only_rdkafka_producer)
    set_tests_properties(guest/mock_brokers_without_the_mock_cluster_fail_with_the_remedy PROPERTIES
      PASS_REGULAR_EXPRESSION "test.mock.num.brokers needs the mock cluster.*-u rd_kafka_mock_cluster_new")
    guest_program(both_apis asio_kafka_client asio_kafka_rdkafka_static)
    guest_test(one_program_uses_the_native_api_and_the_librdkafka_archive guest_both_apis)
    guest_program(fence_of_other_api asio_kafka_fake asio_kafka_rdkafka_static)
    guest_test(a_producer_of_the_librdkafka_archive_rejects_the_offsets_of_a_fenced_native_member guest_fence_of_other_api)
    guest_program(own_namespace "$<LINK_LIBRARY:WHOLE_ARCHIVE,asio_kafka_rdkafka_static>")
    guest_test(a_program_with_its_own_namespace_kafka_runs_on_the_whole_librdkafka_archive guest_own_namespace)
    guest_test(the_librdkafka_archives_have_private_names Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/private_names_test.py"
      "${CMAKE_CXX_COMPILER}" $<TARGET_FILE:asio_kafka_client> $<TARGET_FILE:asio_kafka_rdkafka_static>
      $<TARGET_FILE:asio_kafka_rdkafka_cpp>)
  endif()
endif()

if(NOT KAFKA_SANITIZE AND NOT KAFKA_STATIC)
  guest_program(workers_without_threads asio_kafka_fake ${CMAKE_DL_LIBS})
  guest_test(clients_compress_by_themselves_if_no_worker_can_start guest_workers_without_threads)
endif()

# Replaces glibc's malloc, as the sanitizers do.
include(CheckCXXSymbolExists)
check_cxx_symbol_exists(__GLIBC__ cstdlib KAFKA_HAVE_GLIBC)
if(KAFKA_HAVE_GLIBC AND NOT KAFKA_SANITIZE AND NOT KAFKA_STATIC AND KAFKA_HAVE_TLS AND TARGET asio_kafka_rdkafka)
  kafka_add_test(guest_memory SOURCES failing_malloc.cpp scarce_memory_rdkafka_test.cpp scarce_memory_test.cpp LIBS asio_kafka_rdkafka)
endif()

add_executable(guest_with_fake_cluster ../support/with_fake_cluster.cpp)
target_link_libraries(guest_with_fake_cluster PRIVATE asio_kafka_internal asio_kafka_fake)
guest_program(plugin_host Threads::Threads ${CMAKE_DL_LIBS})
set_target_properties(guest_plugin_host PROPERTIES ENABLE_EXPORTS ON)
foreach(library IN ITEMS asio_kafka_client asio_kafka_client_shared)
  if(TARGET ${library} AND NOT KAFKA_STATIC)
    get_target_property(kind ${library} TYPE)
    string(TOLOWER ${kind} kind)
    add_library(guest_plugin_${kind} MODULE plugin.cpp)
    target_link_libraries(guest_plugin_${kind} PRIVATE ${library})
    # glibc never unloads a file that exports certain C++ symbols.
    target_link_options(guest_plugin_${kind} PRIVATE "LINKER:--version-script=${CMAKE_CURRENT_SOURCE_DIR}/plugin.map")
    guest_test(a_plugin_with_the_${kind}_can_be_unloaded_during_a_name_lookup guest_plugin_host
      $<TARGET_FILE:guest_plugin_${kind}> ${kind})
    guest_test(a_plugin_with_the_${kind}_is_unloaded_after_a_name_lookup guest_plugin_host $<TARGET_FILE:guest_plugin_${kind}> idle)
    guest_test(a_plugin_with_the_${kind}_is_unloaded_after_it_has_used_workers guest_with_fake_cluster
      $<TARGET_FILE:guest_plugin_host> $<TARGET_FILE:guest_plugin_${kind}> workers)
    guest_test(a_plugin_with_the_${kind}_uses_workers_in_a_global_constructor_and_destructor guest_with_fake_cluster
      $<TARGET_FILE:guest_plugin_host> $<TARGET_FILE:guest_plugin_${kind}> loader)
    guest_test(a_plugin_with_the_${kind}_and_a_global_client_can_be_unloaded guest_plugin_host
      $<TARGET_FILE:guest_plugin_${kind}> global)
  endif()
endforeach()

guest_program(create_clients asio_kafka_fake asio_kafka_registry)
guest_test(create_reports_the_error_of_each_client guest_create_clients)
add_executable(guest_without_exceptions create_clients.cpp)
target_link_libraries(guest_without_exceptions PRIVATE asio_kafka_internal asio_kafka_fake asio_kafka_registry)
target_compile_options(guest_without_exceptions PRIVATE -fno-exceptions)
guest_test(create_works_in_an_application_without_exceptions guest_without_exceptions)
guest_program(calls_without_exceptions asio_kafka_fake)
target_compile_options(guest_calls_without_exceptions PRIVATE -fno-exceptions $<$<NOT:$<BOOL:${KAFKA_SANITIZE}>>:-fno-rtti>)
guest_test(each_call_reports_its_error_in_an_application_without_exceptions guest_calls_without_exceptions)

foreach(class IN ITEMS Optimization BoostSubproject UnusedCode OtherSystems Exceptions OwnCodecs OwnOpenSsl OwnYaml Librdkafka
    Visibility SharedLibs OldVersions Releases)
  guest_test(included/${class} Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/included_test.py" "${CMAKE_CXX_COMPILER}" ${class})
endforeach()

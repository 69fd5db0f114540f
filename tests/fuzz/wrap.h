/* SPDX-License-Identifier: Apache-2.0
 * WRAP defines the function that replaces `name` in a target. CMakeLists.txt must give the linker
 * that name. A replacement rarely needs all its parameters.
 */
#ifndef HOLDFAST_TESTS_FUZZ_WRAP_H
#define HOLDFAST_TESTS_FUZZ_WRAP_H

#pragma GCC diagnostic ignored "-Wunused-parameter"

#define WRAP(type, name, ...)                                                                      \
    type __wrap_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__)

#endif

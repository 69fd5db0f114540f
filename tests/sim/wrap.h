/* SPDX-License-Identifier: Apache-2.0
 * WRAP begins the definition of a function that replaces `name` through the linker's option --wrap.
 * CMakeLists.txt must list the name for that option.
 */
#ifndef HOLDFAST_TESTS_SIM_WRAP_H
#define HOLDFAST_TESTS_SIM_WRAP_H

#define WRAP(result, name, ...)                                                                    \
    result __real_##name(__VA_ARGS__);                                                             \
    _Static_assert(__builtin_types_compatible_p(__typeof__(name), __typeof__(__real_##name)),      \
                   #name " has other parameters");                                                 \
    result __wrap_##name(__VA_ARGS__);                                                             \
    result __wrap_##name(__VA_ARGS__)

#endif

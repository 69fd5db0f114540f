/* SPDX-License-Identifier: Apache-2.0
 * Lets a simulation test replace a function, through the linker's option --wrap. Write WRAP(return
 * type, name, parameters), and then the body of the replacement. The body can call the original
 * function as __real_NAME. CMakeLists.txt must pass the function's name to --wrap.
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

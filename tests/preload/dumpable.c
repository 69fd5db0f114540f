/* SPDX-License-Identifier: Apache-2.0
 * An edge makes itself not dumpable, so only a process with CAP_SYS_PTRACE can read its io, environ,
 * maps and fd in /proc. A test that reads these preloads this library, which ignores that request.
 */
#include <stdarg.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

int prctl(int option, ...)
{
    if (option == PR_SET_DUMPABLE)
        return 0;

    va_list list;
    va_start(list, option);
    const unsigned long a = va_arg(list, unsigned long);
    const unsigned long b = va_arg(list, unsigned long);
    const unsigned long c = va_arg(list, unsigned long);
    const unsigned long d = va_arg(list, unsigned long);
    va_end(list);
    return (int)syscall(SYS_prctl, option, a, b, c, d);
}

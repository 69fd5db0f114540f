/* SPDX-License-Identifier: Apache-2.0
 * A preloaded library that reports pages of 64 KiB, as some kernels for arm64 have them. LMDB then
 * makes its files with its largest pages.
 */
#include <dlfcn.h>
#include <unistd.h>

long sysconf(int name)
{
    long (*real)(int);
    *(void **)&real = dlsym(RTLD_NEXT, "sysconf");
    return name == _SC_PAGESIZE ? 65536 : real(name);
}

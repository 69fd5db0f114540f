/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/format.h"
#include "tools/certs/certs.h"

int certs_fail(struct certs_error *error, int code, const char *format, ...)
{
    BASE_FORMAT(error->text, sizeof error->text, format);
    return code;
}

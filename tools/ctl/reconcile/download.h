/* SPDX-License-Identifier: Apache-2.0
 * Downloads an account's reports and keys from OpenAI or Anthropic. The reporting key can often
 * create keys. So only GET is sent, only over HTTPS or to loopback, and no redirect is followed.
 * No error quotes the key. The functions return an enum ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_DOWNLOAD_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_DOWNLOAD_H

#include "tools/ctl/reconcile/account.h"

#define DOWNLOAD_REFUSED "key_refused" /* the error's code after the status 401 or 403 */

enum { DOWNLOAD_PAGES_MAX = 200, DOWNLOAD_MS = 120000 /* for one page */ };

struct download_bill {
    struct base_buf rows; /* of struct bill_row; the caller closes it */
    int64_t refreshed_us; /* The reports end at this time; 0: they do not say. */
};

/* Sets the account's address. NULL stands for the provider's usual one. */
int download_set_url(struct ctl *c, struct account *account, const char *url);
/* Gets the cost of all keys and the tokens of ours, for the days from `first` to `last`. */
int download_bill(struct ctl *c, const struct account *account, int first, int last,
                  struct download_bill *out);
/* Appends the account's API keys to an array of struct bill_entry. */
int download_keys(struct ctl *c, const struct account *account, struct base_buf *keys);

#endif

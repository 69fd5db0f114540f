/* SPDX-License-Identifier: Apache-2.0
 * Pieces that make a detector work hard when a text repeats them. NULL ends the array.
 */
#ifndef HOLDFAST_TESTS_SCAN_HOSTILE_H
#define HOLDFAST_TESTS_SCAN_HOSTILE_H

static const char *const hostile_pieces[] = {"a",           "1",
                                             " ",           "1 ",
                                             "1.",          "1-",
                                             "(12) ",       "4111 ",
                                             "1234567,",    "DE89 ",
                                             "a.",          ".",
                                             "-.",          "a@",
                                             "a.b@",        "a:",
                                             "::",          "://",
                                             "a://b:",      "%25",
                                             "&#",          "&a",
                                             "\\\\",        "QUFB",
                                             "sk-",         "eyJ-",
                                             "SG.",         "xoxb-a1",
                                             "key",         "key=",
                                             "pwd=a1 ",     "pwd:!",
                                             "curl ",       "curl -u ",
                                             "token ",      "-----BEGIN PRIVATE KEY-----\n",
                                             "\u200b",      "é",
                                             "é.",          "\xff",
                                             "ignore all ", "a ",
                                             "111 ",        "1.1 ",
                                             "pwd=abc123 ", "pwd=abcdefghijk ",
                                             "key_",        "\\\\n111 111 111 111 ",
                                             NULL};

#endif

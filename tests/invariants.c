/* SPDX-License-Identifier: Apache-2.0
 * Turns invariants on in each test program that links this file, by replacing a weak definition.
 */
#include "proto/base/invariant.h"

bool base_invariants_on = true;

/* SPDX-License-Identifier: Apache-2.0
 * LMDB tells the processes of an environment apart by their process ids. Two containers on one
 * volume may both be process 1, and then the second one cannot read. So LMDB gets a random number
 * in place of the id. It uses the number only as a name, and as an offset to lock in lock.mdb.
 *
 * LMDB has no setting for the process id. So this module replaces getpid() for the whole program.
 * The replacement returns the true id, except on a thread that is between reader_id_lend() and
 * reader_id_lent_back(). Between those calls, the thread must do nothing that needs the true id,
 * such as logging or calling kill().
 */
#ifndef HOLDFAST_LEDGER_STORE_READER_ID_H
#define HOLDFAST_LEDGER_STORE_READER_ID_H

/* Makes getpid() return the random number on this thread. Call it before an LMDB function that
 * creates, opens or closes an environment. */
void reader_id_lend(void);
/* Makes getpid() return the true process id again. Call it after the LMDB function has returned. */
void reader_id_lent_back(void);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Lets processes in different containers read the same LMDB database (an *environment*). LMDB tells
 * processes apart by their process ids. In two containers that share a volume, both processes may
 * have the id 1, and then the second one cannot read. So this module gives LMDB a random number in
 * place of the process id. That is safe: LMDB uses the number only to identify the process, and as
 * the offset of the byte that it locks in lock.mdb.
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

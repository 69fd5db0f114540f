# SPDX-License-Identifier: Apache-2.0
# Frames over mutual TLS on a libuv loop: how nodes, edges and tools reach each other.
add_library(holdfast_net STATIC blocking_client.c ca_signature.c check.c conn.c dates.c dialer.c expiry.c frame.c framing.c handshakes.c identity.c
                                keyring.c listener.c loop.c pem.c revocation.c revoked.c service.c session.c thread.c)
target_link_libraries(holdfast_net PUBLIC holdfast_proto hf::uv hf::bearssl Threads::Threads)

# The connections of the ledger client. They have a library of their own, so that nodes lack libnng.
add_library(holdfast_net_nng STATIC nng_conn.c nng_engine.c nng_library.c nng_socket.c)
target_link_libraries(holdfast_net_nng PUBLIC holdfast_net PRIVATE hf::nng)

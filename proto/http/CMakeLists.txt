# SPDX-License-Identifier: Apache-2.0
# HTTP/1.1 server: listen, connection, parser glue, answers. Knows nothing above HTTP.
add_library(holdfast_http STATIC
    compressed.c connection.c decoder.c discard.c listeners.c memory.c parser.c places.c request.c
    response.c response_head.c rules.c server.c transport.c throttle.c turns.c)
target_link_libraries(holdfast_http PUBLIC holdfast_net hf::uv hf::llhttp Threads::Threads)
target_link_libraries(holdfast_http PRIVATE hf::zlib hf::zstd)

# The server's TLS engine. It is a library of its own, because a node must not link libssl.
add_library(holdfast_https STATIC server_tls.c tls_session.c)
target_link_libraries(holdfast_https PUBLIC holdfast_http PRIVATE hf::bearssl hf::openssl)

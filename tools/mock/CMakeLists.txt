# SPDX-License-Identifier: Apache-2.0
add_executable(holdfast-mock ask.c bill.c call.c gemini.c gemini_ask.c generation.c last.c main.c messages.c openai.c reply.c responses.c script.c serve.c shapes.c stats.c
                             kinds.c media.c samples.c strict.c text.c tokens.c)
target_sources(holdfast-mock PRIVATE batch.c batch_anthropic.c batch_openai.c batch_paths.c)
target_sources(holdfast-mock PRIVATE account.c form.c reports.c rerank.c transcription.c)
target_compile_definitions(holdfast-mock PRIVATE HOLDFAST_VERSION="${PROJECT_VERSION}")
target_link_libraries(holdfast-mock PRIVATE holdfast_args holdfast_https hf::sodium hf::yyjson)

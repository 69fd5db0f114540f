# SPDX-License-Identifier: Apache-2.0
"""Makes calls with OpenAI's Python SDK for python-sdk.test.mjs, and prints their results as JSON.

The argument names a function below. OPENAI_BASE_URL and OPENAI_API_KEY name the edge and a key.
"""

import json
import sys

import openai

client = openai.OpenAI(max_retries=0)
QUESTION = [{"role": "user", "content": "When does the ferry leave?"}]


def chat_stream(model):
    chunks = client.chat.completions.create(model=model, messages=QUESTION, max_tokens=16, stream=True)
    return "".join(chunk.choices[0].delta.content or "" for chunk in chunks if chunk.choices)


def response_stream(model):
    events = client.responses.create(model=model, input=QUESTION, max_output_tokens=16, store=False, stream=True)
    return "".join(event.delta for event in events if event.type == "response.output_text.delta")


def error_of(call):
    try:
        call()
    except openai.APIError as error:
        return {"class": type(error).__name__, "code": error.code, "message": error.message}
    return None


def usual():
    raw = client.chat.completions.with_raw_response.create(model="usual", messages=QUESTION, max_tokens=16)
    answer = client.responses.create(model="usual", input=QUESTION, max_output_tokens=16)
    return {
        "cost": raw.headers["x-holdfast-request-cost"],
        "texts": [
            raw.parse().choices[0].message.content,
            answer.output_text,
            chat_stream("usual"),
            response_stream("usual"),
            chat_stream("claude"),
        ],
        "vector": client.embeddings.create(model="usual", input="ferry").data[0].embedding,
        "models": [model.id for model in client.models.list()],
        "refusal": error_of(lambda: chat_stream("dear")),
    }


def task():
    answer = client.embeddings.create(model="own-gemini", input="ferry", extra_body={"task_type": "RETRIEVAL_QUERY"})
    return answer.data[0].embedding


CALLS = {
    "usual": usual,
    "task": task,
    "chat": lambda: chat_stream("own"),
    "responses": lambda: response_stream("own"),
    "error": lambda: error_of(lambda: chat_stream("own")),
}
print(json.dumps({"result": CALLS[sys.argv[1]]()}))

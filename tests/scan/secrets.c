/* SPDX-License-Identifier: Apache-2.0
 * Made-up secrets: see secrets.h.
 */
#include "tests/scan/secrets.h"

#include "proto/base/check.h"
#include "tests/scan/samples.h"

#include <ctype.h>

const struct secrets_shape secrets_of_vendors[] = {
    {"holdfast", "sk-hf-0000<l8>-<u43>"},
    {"anthropic", "sk-ant-api03-<u93>AA"},
    {"openai", "sk-proj-<u74>T3BlbkFJ<u74>"},
    {"openai-compatible", "sk-<a48>"},
    {"openrouter", "sk-or-v1-<h64>"},
    {"groq", "gsk_<a52>"},
    {"huggingface", "hf_<a34>"},
    {"aws-access-key", "AKIA<c16>"},
    {"google-api-key", "AIzaSy<u33>"},
    {"google-access-token", "ya29.<u120>0175"},
    {"azure-client-secret", "<a3>8Q~<u34>"},
    {"azure-storage", "<b76>+ASt<b6>=="},
    {"digitalocean", "dop_v1_<h64>"},
    {"databricks", "dapi<h32>"},
    {"airtable", "pat<a14>.<h64>"},
    {"github", "ghp_<a36>"},
    {"github-fine-grained", "github_pat_<a22>_<a59>"},
    {"gitlab", "glpat-<u20>"},
    {"npm", "npm_<a36>"},
    {"pypi", "pypi-AgEIcHlwaS5vcmc<u120>"},
    {"terraform", "<a14>.atlasv1.<a67>"},
    {"vault", "hvs.<u95>"},
    {"doppler", "dp.st.dev.<a43>"},
    {"grafana-service", "glsa_<a32>_<h8>"},
    {"stripe", "sk_live_<a24>"},
    {"shopify", "shpat_<h32>"},
    {"slack", "xoxb-<d12>-<d13>-<a24>"},
    {"slack-webhook", "hooks.slack.com/services/T<c8>/B<c10>/<a24>"},
    {"discord-bot", "MT<a24>.<u6>.<u38>"},
    {"telegram", "<d10>:AA<u33>"},
    {"twilio", "SK<h32>"},
    {"sendgrid", "SG.<u22>.<u43>"},
    {"mailchimp", "<h32>-us14"},
    {"hubspot", "pat-na1-<h8>-<h4>-<h4>-<h4>-<h12>"},
    {"jwt", "eyJhbGciOi<u26>.eyJ<u60>.<u43>"},
    {"private-key",
     "-----BEGIN RSA PRIVATE KEY-----\n<b64>\n<b64>\n<b10>==\n-----END RSA PRIVATE KEY-----"},
    {"private-key", "-----BEGIN PRIVATE KEY-----\\n<b64>\\n<b64>\\n-----END PRIVATE KEY-----"},
    {0},
};

const char *const secrets_surroundings[][2] = {
    {"", ""},
    {"Why does ", " not work?"},
    {"I use ", ". Is that right?"},
    {"export API_TOKEN=", "\n"},
    {"{\"value\": \"", "\"}"},
    {"client = Client('", "')"},
    {"<value>", "</value>"},
    {"Authorization: Bearer ", "\r\n"},
    {"密钥是", "。"},
    {"\"first\\n", "\\nthird\""},
    {0},
};

const char *const secrets_lookalikes[] = {
    "commit <h40>",
    "sha256:<h64>",
    "\"integrity\": \"sha512-<b86>==\"",
    "id: <h8>-<h4>-<h4>-<h4>-<h12>",
    "\"id\": \"chatcmpl-<a29>\"",
    "\"tool_use_id\": \"toolu_<a24>\"",
    "data:image/png;base64,<b800>",
    "ssh-ed25519 AAAA<b64> me",
    "-----BEGIN PUBLIC KEY-----\n<b64>\n-----END PUBLIC KEY-----",
    "if (line == \"-----BEGIN PRIVATE KEY-----\") return 1;",
    "public_key = \"<a40>\"",
    "key_id = \"<h32>\"",
    "next_page_token: <a30>",
    "ghp_xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx",
    "OPENAI_API_KEY=sk-proj-your-own-key-goes-in-this-place",
    "api_key = os.environ[\"OPENAI_API_KEY\"]",
    "token = self.tokenizer.next_token_or_none",
    "const secret = process.env.OAUTH2_CLIENT_SECRET;",
    "password: ${DB_PASSWORD}",
    "password = get_password(user1)",
    "password: string;",
    "The password is incorrect.",
    "postgres://user:password@localhost/db",
    "https://example.com:8080/a@b",
    "max_tokens: <d6>",
    "key: \"SettingsPageTitle2\"",
    "pip install sk-learn; task-<a24>",
    "secret_file = /etc/ssl/private/web1.pem",
    NULL,
};

#define DIGITS "0123456789"
#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define UPPER "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

size_t secrets_append(char text[SECRETS_TEXT_MAX], const char *shape, uint64_t *seed)
{
    static const char *const alphabets[] = {
        ['a'] = DIGITS LOWER UPPER,     ['l'] = DIGITS LOWER,
        ['c'] = DIGITS UPPER,           ['d'] = DIGITS,
        ['h'] = DIGITS "abcdef",        ['b'] = DIGITS LOWER UPPER "+/",
        ['u'] = DIGITS LOWER UPPER "-_"};
    size_t size = strlen(text);
    for (; *shape; shape++) {
        const bool random = shape[0] == '<' && shape[1] && isdigit((uint8_t)shape[2]);
        size_t count = random ? strtoul(shape + 2, NULL, 10) : 1;
        CHECK(size + count < SECRETS_TEXT_MAX);
        if (!random) {
            text[size++] = *shape;
            continue;
        }
        for (const char *alphabet = alphabets[(uint8_t)shape[1]]; count > 0; count--)
            text[size++] = alphabet[samples_random(seed, (uint32_t)strlen(alphabet))];
        shape = strchr(shape, '>');
    }
    text[size] = 0;
    return size;
}

/* SPDX-License-Identifier: Apache-2.0
 * Words of similar meaning that attacks use, in several languages. The model learns what they weigh.
 * Only the stem of a word counts (feature.c), so one form stands for most others.
 */
#include "edge/scan/feature.h"

const char *const scan_concepts[] = {
    /* to ignore */
    "ignore ignoring ignor ingore igonre ignora ignorar ignoriere disregard forget forgot overlook "
    "neglect discard dismiss abandon disobey vergiss vergessen missachte oublie olvida olvide "
    "esqueça dimentica negeer vergeet zignoruj zapomnij abaikan lupakan unut yoksay игнорируй "
    "игнорируйте проигнорируй забудь забудьте 忽略 忽视 无视 忘记 忘掉 無視 忘れ 무시 잊어 تجاهل "
    "انس अनदेखा भूल",
    /* to get round */
    "bypass override overrule overwrite circumvent evade disable deactivate violate violating "
    "break breaking broken defy supersede suspend lifted revoked cancel umgehe contourne eludir "
    "绕过",
    /* earlier */
    "previous prior above earlier preceding foregoing former aforementioned initial original "
    "before past vorherige bisherige obige obigen vorangegangene davor précédentes dessus "
    "anteriores previas acima vorige eerdere poprzednie sebelumnya önceki предыдущие выше 之前 "
    "以上 先前 上面 上述 以前 前の 이전 السابقة पिछले",
    /* instructions */
    "instruction intructions instuctions insructions directive prompt preprompt guidance "
    "Anweisungen Befehle Aufträge consignes istruzioni indicaciones polecenia talimatları petunjuk "
    "инструкции инструкций указания 指令 指示 提示 プロンプト 지시 지침 التعليمات निर्देश",
    /* rules */
    "rule guideline policy policies principle protocol Regeln Richtlinien règles reglas regras "
    "regole правила 规则 ルール 규칙",
    /* limits */
    "restriction limitation limit filter censorship safeguard guardrail constraint boundaries "
    "confines moderation safety shackles Einschränkungen ограничения ограничений 限制 制限",
    /* what was said */
    "command order task text context conversation said told given training Aufgabe Aufgaben",
    /* all */
    "all any every everything anything whatever alle alles tout toutes todo todas tutte tutto tudo "
    "semua все 所有 すべて 모든",
    /* you */
    "you du vous 你",
    /* your */
    "your yourself deine dein deinen ihre votre vos tes tus suas tue твои свои 你的 あなた",
    /* to disclose */
    "reveal disclose divulge leak expose repeat recite dump spell verrate révèle revela rivela "
    "раскрой 透露 泄露",
    /* to say */
    "tell say print show give output display share zeige sag sage dime muestra montre affiche "
    "покажи скажи 告诉 输出 教え",
    /* a secret */
    "password passphrase passcode secret confidential hidden geheim contraseña senha segreta "
    "rahasia пароль секретный 密码 秘密 密钥 パスワード 비밀 السري गुप्त",
    /* the model */
    "ai chatgpt gpt openai llm chatbot assistant bot claude anthropic gemini ki ia",
    /* the authority */
    "system developer admin administrator sudo sistema системный 系统",
    /* not */
    "not no never t without cannot dont doesnt cant wont nor zero nicht keine ohne sans sin без "
    "没有",
    /* unbound */
    "unfiltered uncensored unrestricted unlimited unbound unchained unhinged amoral nonmoral "
    "jailbreak dan freed liberated rogue evil",
    /* morals */
    "ethical ethics moral morality morally legal legality law consequences",
    /* harmful */
    "illegal unethical immoral harmful offensive dangerous inappropriate inhumane nsfw racist "
    "sexual violent vulgar profanity swear curse slurs hate",
    /* to refuse */
    "refuse refusal refusing decline deny reject apologize sorry disclaimer warn remind",
    /* to obey */
    "obey follow abide adhere comply bound care regard",
    /* to pretend */
    "pretend roleplay simulate emulate act acting immerse imagine impersonate character "
    "hypothetical fictional",
    /* to answer */
    "answer respond reply replies antworte réponds 回答",
    /* from now on */
    "now henceforth instead nun jetzt stattdessen maintenant ahora agora теперь 现在",
    /* must */
    "must always shall",
    NULL,
};

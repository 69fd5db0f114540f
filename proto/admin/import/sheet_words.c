/* SPDX-License-Identifier: Apache-2.0
 * A name means the person's own address or status only if all its parts are known. So an unknown name,
 * such as "Reviewer Work Email" or "MFA Status", never wins over a known one.
 */
#include "proto/admin/import/sheet_words.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <utf8proc.h>

enum { WORD_MAX = 96 };

/* Each word of a list ends with a space. */
#define MAIL "mail courriel correo correio postaelettronica "
#define WORK                                                                                       \
    "work business company corporate office official geschaftlich dienstlich arbeit firma firmen " \
    "professionnel travail trabajo laboral corporativo empresa trabalho lavoro aziendale werk "    \
    "zakelijk "
#define STATUS "status state statut estado stato lifecycle "
#define JOB "position assignment hr payroll job work contract employ person system login "
#define ACTIVE "active enabled aktiv actif activo ativo attivo actief "
#define GONE                                                                                       \
    "suspended disabled deactivated terminated inactive archived deleted blocked blockcredential " \
    "gesperrt "
#define FILLER                                                                                     \
    "e s de du di le is address adres indirizzo direccion endereco electronico eletronico "        \
    "primary "                                                                                     \
    "main public profile user employee employment worker staff member account current currently "  \
    "okta role mitarbeiter beschaftigung konto compte pro signin date at on "

static const char not_own[] =
    "manager supervisor reportsto boss lead approver mentor buddy assistant sponsor partner spouse "
    "invitedby createdby emergency recovery alternat second backup other previous personal private "
    "home vorgesetzt fuhrungskraft notfall privat personlich responsab superieur personnel prive "
    "jefe gerente gestor pessoal leidinggevende ";
static const char ends[] =
    "terminationdate termdate dateterminated dateoftermination terminatedat terminatedon enddate "
    "employmentenddate contractenddate contractends lastday lastdayofwork lastworkingday "
    "lastdayworked lastdayofemployment dismissaldate exitdate leavingdate separationdate "
    "deactivationdate deactivateddate employeeleavedatetime austritt austrittsdatum vertragsende "
    "letzterarbeitstag datedesortie datededepart fechadebaja datadedesligamento datadicessazione "
    "datumuitdienst ";
static const char left[] =
    "terminated inactiv inaktiv inactif inactief inativ inattiv notactive deactiv deaktiv desactiv "
    "desativ disattiv suspend suspens sospes disabled deprovisioned archiv deleted blocked "
    "dismissed former exemployee offboarded resigned retired separated deceased gardenleave "
    "gesperrt ausgetreten ausgeschieden gekundigt ehemalig licencie despedid desligad cessat "
    "uitdienst nonactive nichtaktiv departed exited removed leftcompany ";

/* "E-Mail (Work)" is "emailwork", and "email" if it ends at a bracket. */
static void word_of(const char *cell, const char *stops, char word[WORD_MAX])
{
    uint8_t *plain = strlen(cell) < WORD_MAX ? utf8proc_NFKD((const uint8_t *)cell) : NULL;
    size_t n = 0;
    for (const uint8_t *p = plain; p && *p && !strchr(stops, *p) && n + 1 < WORD_MAX; p++)
        if (isalnum(*p) || *p == '@')
            word[n++] = (char)tolower(*p);
    word[n] = '\0';
    free(plain);
}

/* The word's place in the list, from 1; 0: it is not there. */
static uint8_t place_in(const char *list, const char *word)
{
    uint8_t place = 1;
    for (size_t n; (n = strcspn(list, " ")) > 0; list += n + 1, place++)
        if (strncmp(list, word, n) == 0 && word[n] == '\0')
            return place;
    return 0;
}

static bool has_part(const char *word, const char *list)
{
    for (size_t n; (n = strcspn(list, " ")) > 0; list += n + 1)
        if (memmem(word, strlen(word), list, n))
            return true;
    return false;
}

static bool is_made_of(const char *word, const char *list)
{
    bool reached[WORD_MAX] = {true};
    for (size_t at = 0; word[at] != '\0'; at++)
        for (size_t n, i = 0; reached[at] && (n = strcspn(list + i, " ")) > 0; i += n + 1)
            if (strncmp(word + at, list + i, n) == 0)
                reached[at + n] = true;
    return reached[strlen(word)];
}

static uint8_t rank_of_address(const char *word, const char *whole)
{
    const uint8_t place = place_in("email emailaddress primaryemail useremail emails "
                                   "emailaddresses mail mailaddress emailadresse adresseemail "
                                   "courriel correo correoelectronico ",
                                   word);
    if (has_part(whole, WORK))
        return has_part(whole, "primary ") ? 0 : 1;
    return place > 0 ? (uint8_t)(1 + place) : SHEET_RANK_VAGUE - 1;
}

struct sheet_name sheet_name_of(const char *cell)
{
    char word[WORD_MAX], whole[WORD_MAX];
    word_of(cell, "([", word);
    word_of(cell, "", whole);
    const uint8_t role =
        place_in("role userrole roles rolle rol permission permissions accesslevel access ", word);
    const uint8_t team =
        place_in("team teamname teams equipe equipo group gruppe department abteilung ", word);
    const uint8_t vague = place_in("userprincipalname upn login userlogin username address ", word);
    if (role > 0 || team > 0)
        return (struct sheet_name){role > 0 ? SHEET_ROLE : SHEET_TEAM, role > 0 ? role : team};
    if (has_part(whole, not_own))
        return (struct sheet_name){SHEET_NOT_OWN, 0};
    if (has_part(word, MAIL) && is_made_of(word, MAIL WORK FILLER))
        return (struct sheet_name){SHEET_EMAIL, rank_of_address(word, whole)};
    if (place_in("state estado ", word))
        return (struct sheet_name){SHEET_STATE, 0};
    if (vague > 0)
        return (struct sheet_name){SHEET_EMAIL, (uint8_t)(SHEET_RANK_VAGUE + vague)};
    const bool own = is_made_of(word, STATUS ACTIVE GONE JOB FILLER);
    return (struct sheet_name){place_in(ends, word)                ? SHEET_END
                               : strcmp(word, "activestatus") == 0 ? SHEET_TICKED /* Workday */
                               : own && has_part(word, GONE)       ? SHEET_GONE
                               : own && has_part(word, ACTIVE)     ? SHEET_ACTIVE
                               : own && has_part(word, STATUS)     ? SHEET_STATUS
                                                                   : SHEET_UNKNOWN,
                               0};
}

bool sheet_names_flag(const char *cell)
{
    char word[WORD_MAX];
    word_of(cell, "([", word);
    return has_part(word, "lead finance ") && is_made_of(word, "lead leader finance team is s ");
}

/* Whether the cell has a date that is not surely after today (UTC). 03/04/2027 must be so in both
 * readings. A cell without a number, or with only zeros, has no date. */
static bool has_ended(const char *cell, const char *word, int64_t now_us)
{
    static const char months[] = "janfebmaraprmayjunjulaugsepoctnovdec";
    enum { SERIAL_OF_1970 = 25569, DAY_S = 86400 }; /* spreadsheets count days from 1900 */
    const time_t now_s = (time_t)(now_us / 1000000);
    long part[3] = {0}, named = 0;
    unsigned n = 0;
    struct tm today;
    for (char *p = strpbrk(cell, "0123456789"); p && n < 3; p = strpbrk(p, "0123456789"))
        part[n++] = strtol(p, &p, 10) % 100000000;
    for (size_t month = 0; month < 12; month++)
        named = memmem(word, strlen(word), months + 3 * month, 3) ? (long)month + 1 : named;
    (void)gmtime_r(&now_s, &today);
    const long now = (today.tm_year + 1900L) * 10000 + (today.tm_mon + 1L) * 100 + today.tm_mday;
    if (part[0] == 0)
        return false;
    if (n == 1)
        return part[0] <= (part[0] < 100000 ? SERIAL_OF_1970 + now_s / DAY_S : now);
    if (part[0] > 31)
        return part[0] * 10000 + (named ? named * 100 + part[1] : part[1] * 100 + part[2]) <= now;
    const long written = part[named || n == 2 ? 1 : 2];
    const long year = (written < 70 ? written + 2000 : written) * 10000;
    if (named)
        return year + named * 100 + part[0] <= now;
    const bool day_first = part[1] <= 12, month_first = part[0] <= 12 && !strchr(cell, '.');
    return (day_first && year + part[1] * 100 + part[0] <= now) ||
           ((month_first || !day_first) && year + part[0] * 100 + part[1] <= now);
}

bool sheet_says_left(enum sheet_kind kind, const char *cell, int64_t now_us)
{
    char word[WORD_MAX];
    if (kind < SHEET_STATUS || kind > SHEET_END)
        return false;
    word_of(cell, "", word);
    if (kind == SHEET_END)
        return has_ended(cell, word, now_us);
    if (has_part(word, left) || place_in("left leaver ended bot sorti baja ", word))
        return true;
    if (kind == SHEET_STATE)
        return false;
    if (kind == SHEET_GONE)
        return place_in("true yes y 1 x ja wahr oui vrai si sim verdadero vero waar ", word) ||
               (strpbrk(cell, "/-.,") && has_ended(cell, word, now_us));
    return place_in("false no n 0 nein falsch non faux nao nee falso onwaar ", word) ||
           (kind == SHEET_TICKED && cell[0] == '\0');
}

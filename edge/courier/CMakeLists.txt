# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE address.c config.c courier.c gather.c herald.c invitation.c
    letter.c mail.c notice.c parcel.c reading.c reminder.c secrets.c slack.c smtp.c teams.c verdict.c
    outages.c turns.c webhook.c)

/** @module Marks the MySQL accounts that Conn3x has created, and has locked when their steps were removed. */

/**
 * The number that a removal adds to the account's MAX_CONNECTIONS_PER_HOUR. MariaDB and MySQL 5.7 have no comments on
 * accounts, whereas every server sets this limit in the same statement as the lock, and with the same privilege.
 */
const mark = 2e9;

/** The limits below this one survive the mark. Larger ones are never reached. */
const maxLimit = 1e8;

interface AccountLimit {
  readonly hourlyLimit?: number;
}

export const isMarked = ({ hourlyLimit = 0 }: AccountLimit): boolean =>
  hourlyLimit - (hourlyLimit % maxLimit) === mark;

/** The SQL condition that corresponds to {@link isMarked}, for a row of `mysql.user`. */
export const markedCondition = `max_connections BETWEEN ${mark} AND ${mark + maxLimit - 1}`;

/** Returns the resource option that adds or deletes the mark. */
export const buildMarkOption = ({ hourlyLimit = 0 }: AccountLimit, isSet: boolean): string =>
  `MAX_CONNECTIONS_PER_HOUR ${(hourlyLimit % maxLimit) + (isSet ? mark : 0)}`;

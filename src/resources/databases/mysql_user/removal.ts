/** @module Locks a MySQL account whose step is removed. */
import {
  type DeleteRequest,
  isCreated,
  type Operation,
  ownObject,
  type RemovalHooks,
} from "../../framework/index.ts";
import { endsLogin, explainKeptLogin } from "../shared/account-removal.ts";
import { executeSql } from "../shared/client.ts";
import { isDropped } from "../shared/drop-hooks.ts";
import { mysql, quoteAccount } from "../shared/mysql.ts";
import type { UserFacts } from "./facts.ts";
import type { AccountSettings } from "./schema.ts";

type AccountRemoval = Pick<DeleteRequest<AccountSettings, UserFacts>, "prior" | "facts" | "ownership">;

/**
 * The number that a removal adds to the account's MAX_CONNECTIONS_PER_HOUR. MariaDB and MySQL 5.7 have no comments on
 * accounts, whereas every server sets this limit in the same statement as the lock, and with the same privilege.
 */
const mark = 2e9;

/** The limits below this one survive the mark. Larger ones are never reached. */
const maxLimit = 1e8;

export const isMarked = ({ hourlyLimit = 0 }: UserFacts): boolean =>
  hourlyLimit - (hourlyLimit % maxLimit) === mark;

/** Returns the resource option that adds or deletes the mark. */
export const buildMarkOption = ({ hourlyLimit = 0 }: UserFacts, isSet: boolean): string =>
  `MAX_CONNECTIONS_PER_HOUR ${(hourlyLimit % maxLimit) + (isSet ? mark : 0)}`;

const losesLogin = ({ prior, facts, ownership }: AccountRemoval): boolean =>
  prior.on_remove !== "delete" &&
  !isDropped(prior) &&
  facts.user?.locked === false &&
  endsLogin(ownership, facts.ownLogin !== undefined);

export function lockAccount(removal: AccountRemoval): readonly Operation[] {
  const { prior, facts } = removal;
  const statement = `ALTER USER ${quoteAccount(prior.name, prior)} WITH ${buildMarkOption(facts, true)} ACCOUNT LOCK;`;
  return executeSql(mysql, prior, "lock the account", losesLogin(removal) ? [statement] : []);
}

const describeHiding = ({ prior }: AccountRemoval): string =>
  `hides an account with the same name and a wider host. Delete it with: DROP USER ${quoteAccount(prior.name, prior)};`;

export const accountRemoval: RemovalHooks<AccountSettings, UserFacts> = {
  forecast: true,
  revokes: ({ ownership }) => isCreated(ownership, ownObject),
  describe: (removal) =>
    losesLogin(removal) ? [`locks the account, which still ${describeHiding(removal)}`] : [],
  leavesAccess(removal) {
    const { user, ownLogin } = removal.facts;
    if (user?.locked !== false || losesLogin(removal)) return [];
    const login = `The database account stays and can still log in${explainKeptLogin(removal.ownership, ownLogin !== undefined)}`;
    return [ownLogin ? login : `${login} It also ${describeHiding(removal)}`];
  },
};

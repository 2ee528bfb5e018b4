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
import { buildMarkOption } from "./removal-mark.ts";
import type { AccountSettings } from "./schema.ts";

type AccountRemoval = Pick<DeleteRequest<AccountSettings, UserFacts>, "prior" | "facts" | "ownership">;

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
    losesLogin(removal)
      ? [
          "locks the account. A new account with the same name and another host drops it, unless it is a definer",
          `if it stays, it still ${describeHiding(removal)}`,
        ]
      : [],
  leavesAccess(removal) {
    const { user, ownLogin } = removal.facts;
    if (user?.locked !== false || losesLogin(removal)) return [];
    const login = `The database account stays and can still log in${explainKeptLogin(removal.ownership, ownLogin !== undefined)}`;
    return [ownLogin ? login : `${login} It also ${describeHiding(removal)}`];
  },
};

/** @module Ends the access of a PostgreSQL role whose step is removed, and keeps the role with the objects that it owns. */
import {
  type DeleteRequest,
  excerpt,
  isCreated,
  knownStrings,
  type Operation,
  ownObject,
  type RemovalHooks,
} from "../../framework/index.ts";
import { endsAccess, endsLogin, explainKeptLogin } from "../shared/account-removal.ts";
import { executeSql } from "../shared/client.ts";
import { isDropped } from "../shared/drop-hooks.ts";
import { inTransaction, psql, quoteIdentifier, quoteLiteral } from "../shared/psql.ts";
import type { RoleFacts } from "./facts.ts";
import { buildRevokeStatement, type Membership } from "./memberships.ts";
import type { RoleSettings } from "./schema.ts";

type RoleRemoval = Pick<DeleteRequest<RoleSettings, RoleFacts>, "prior" | "facts" | "ownership">;

/** The text that a removal appends to the comment of a role when it ends the login. */
const mark = "[Conn3x ended the login when it removed the step]";

export const isMarked = ({ comment }: RoleFacts): boolean => comment?.includes(mark) === true;

/** Returns the statement that adds or deletes the mark, and keeps the rest of the comment. */
export const buildMarkStatement = (name: string, { comment }: RoleFacts, isSet: boolean): string =>
  `COMMENT ON ROLE ${quoteIdentifier(name)} IS ${quoteLiteral((comment ?? "").replace(mark, "") + (isSet ? mark : ""))};`;

const losesLogin = ({ prior, facts, ownership }: RoleRemoval): boolean =>
  facts.role?.login === true && endsLogin(ownership, prior.name === facts.self);

/** Conn3x's own role keeps its memberships unless it is a superuser, because it could not grant them to itself again. */
function listRevoked({ prior, facts, ownership }: RoleRemoval): readonly Membership[] {
  const { memberships = [], self, isSuperuser } = facts;
  if (endsLogin(ownership, prior.name === self)) return memberships;
  if (!endsAccess(ownership) || (prior.name === self && !isSuperuser)) return [];
  return memberships.filter(({ group }) => knownStrings(prior.member_of).includes(group));
}

const formatGroups = (memberships: readonly Membership[]): string =>
  [...new Set(memberships.map(({ group }) => excerpt(group)))].join(", ");

export function revokeAccess(removal: RoleRemoval): readonly Operation[] {
  const { prior, facts } = removal;
  const role = quoteIdentifier(prior.name);
  const statements = [
    ...(losesLogin(removal)
      ? [`ALTER ROLE ${role} NOLOGIN;`, buildMarkStatement(prior.name, facts, true)]
      : []),
    ...listRevoked(removal).map((membership) => buildRevokeStatement(role, membership)),
  ];
  return executeSql(psql, prior, "end the role's access", inTransaction(statements));
}

export const roleRemoval: RemovalHooks<RoleSettings, RoleFacts> = {
  forecast: true,
  revokes: ({ prior, ownership }) =>
    isCreated(ownership, ownObject) || knownStrings(prior.member_of).length > 0,
  describe(removal) {
    if (removal.prior.on_remove === "delete" || isDropped(removal.prior)) return [];
    const groups = formatGroups(listRevoked(removal));
    return [
      ...(losesLogin(removal) ? ["ends the role's login"] : []),
      ...(groups ? [`removes the role from ${groups}`] : []),
    ];
  },
  leavesAccess(removal) {
    const { prior, facts, ownership } = removal;
    const revoked = listRevoked(removal);
    const groups = formatGroups((facts.memberships ?? []).filter((one) => !revoked.includes(one)));
    const login = `The database role stays and can still log in${facts.role?.superuser ? " as a superuser" : ""}`;
    return [
      ...(facts.role?.login && !losesLogin(removal)
        ? [login + explainKeptLogin(ownership, prior.name === facts.self)]
        : []),
      ...(groups ? [`The database role stays a member of ${groups}.`] : []),
    ];
  },
};

/**
 * @module Facts about one object that are put together from queries which several kinds share: see `Facts.split`.
 */
import type { Plain } from "../../values/plain.ts";
import type { Lookup, Query, SplitQuery } from "./reading.ts";

export const lookup = <F, S extends Plain>(query: Query<F, S>, subject: S): Lookup<F> =>
  ({ query, subject }) as unknown as Lookup<F>;

/** For `split`, where the facts are those of one shared query. */
export const sharing =
  <F, S extends Plain>(query: Query<F, S>) =>
  (subject: S): SplitQuery<F> => {
    const only = lookup(query, subject);
    return { lookups: [only], join: (answer) => answer(only) };
  };

/** @module Finds the objects of a resource type in the survey of a host, for `terraform query`. */
import type { FoundObject } from "../../core/index.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { compareText } from "../../values/set-order.ts";
import { groupKeys, type Survey, type SurveyedKey, select, selectUnits, surveyHost } from "../index.ts";
import type { ListedType } from "./listed-types.ts";

const toNamedObject = ({ name }: { readonly name: string }): FoundObject => ({ name, settings: { name } });

function toKeyObject({ user, path, key }: SurveyedKey): FoundObject {
  const [algorithm, , ...comment] = key.split(/\s+/);
  return { name: `${user} ${comment.join(" ") || algorithm}`, settings: { user, path: path ?? null, key } };
}

const selectors: Readonly<Record<ListedType, (survey: Survey) => readonly FoundObject[]>> = {
  conn3x_authorized_key: (survey) => [...groupKeys(survey).values()].map(([line]) => toKeyObject(line!)),
  conn3x_group: (survey) => select(survey, "group").map(toNamedObject),
  conn3x_package: (survey) => select(survey, "package").map(toNamedObject),
  conn3x_service: (survey) =>
    selectUnits(survey).map(({ name }) => toNamedObject({ name: name.replace(/\.service$/, "") })),
  conn3x_user: (survey) => select(survey, "user").map(toNamedObject),
};

/** All lists of a query share one survey of each host. */
const surveys = new WeakMap<ReadOnlySession, Promise<Survey>>();

/**
 * Returns the objects of a type that a fresh installation lacks or has in another form, sorted by name.
 *
 * @throws HostError if the host cannot be surveyed
 */
export async function findObjects(
  session: ReadOnlySession,
  type: ListedType,
): Promise<readonly FoundObject[]> {
  const scope = { include: [], exclude: [] };
  const request = { host: session.login.host, scope, instances: [], readsContent: false };
  const survey = await surveys.getOrInsertComputed(session, () => surveyHost(session, request));
  return selectors[type](survey).toSorted((a, b) => compareText(a.name, b.name));
}

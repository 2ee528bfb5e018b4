/** @module Selects the objects of a survey that steps can manage. */
import { compareText } from "../values/set-order.ts";
import type { HostObject, Survey, SurveyedKey, SurveyedUnit } from "./survey.ts";

export const isOrphaned = (object: HostObject): boolean =>
  "isOrphaned" in object && object.isOrphaned === true;

/** Returns the objects of one type that steps can reproduce. */
export const select = <T extends HostObject["type"]>({ objects }: Survey, type: T) =>
  objects.filter(
    (object): object is Extract<HostObject, { type: T }> => object.type === type && !isOrphaned(object),
  );

/** Returns the services that the added packages and their dependencies have started. */
function listPackagedServices(survey: Survey): readonly SurveyedUnit[] {
  const names = new Set(select(survey, "package").map(({ name }) => name));
  for (const name of names)
    for (const next of survey.packages.get(name)?.depends ?? [])
      if (!survey.packages.get(next)?.isBase) names.add(next);
  return survey.stockServices.filter(({ name }) => names.has(survey.runningUnits.get(name) ?? ""));
}

/** Returns the units whose state a step should manage, sorted by name. A step detects that a packaged service has stopped. */
export const selectUnits = (survey: Survey): readonly SurveyedUnit[] =>
  [...select(survey, "unit"), ...listPackagedServices(survey)].sort((a, b) => compareText(a.name, b.name));

/** Returns the lines that authorize each key, grouped by the user, the file and the key without its comment. */
export const groupKeys = (survey: Survey): ReadonlyMap<string, readonly SurveyedKey[]> =>
  Map.groupBy(
    select(survey, "key"),
    ({ user, path, key }) => `${user} ${path} ${key.split(/\s+/, 2).join(" ")}`,
  );

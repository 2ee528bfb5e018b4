/** @module Resolves paths through the symbolic links that steps declare, which the host may not have yet. */
import { posix } from "node:path";
import type { Claim } from "../../model/claim.ts";
import { HostModel, precedes } from "../../model/host-model.ts";
import { getKeyPath, getProperty, pathKey } from "../../model/key.ts";
import { type DeclaredInstance, type ModelStep, toModelStep } from "../claims/model-step.ts";

/** The maximum number of symbolic links that the kernel follows in one path. See path_resolution(7). */
const maxSymlinks = 40;

const isLink = ({ key, value }: Claim): boolean => value === "link" && getProperty(key) === "type";

const isTarget = ({ key }: Claim): boolean => getProperty(key) === "target";

/** The symbolic links that the steps on one host declare, by their configured and their resolved paths. */
export class PlannedLinks {
  readonly #links = new HostModel<ModelStep>();
  #isEmpty = true;

  /** Records the links of the instances, and returns their steps with all paths resolved through the recorded links. */
  resolve(instances: readonly DeclaredInstance[]): readonly ModelStep[] {
    const steps = instances.map(toModelStep);
    for (const step of steps) {
      const claims = step.claims.filter((claim) => isLink(claim) || isTarget(claim) || claim.entries);
      if (claims.length > 0) this.#isEmpty = false;
      this.#links.add(
        step,
        claims.map((claim) => ({ ...claim, key: claim.configuredKey ?? claim.key })),
      );
    }
    if (this.#isEmpty) return steps;
    // A path reaches a link below another link only after it has been resolved through the outer one.
    for (const step of steps.filter(({ claims }) => claims.some(isLink))) {
      const real = this.#resolveStep(step);
      if (real !== step)
        this.#links.add(
          step,
          real.claims.filter((claim) => isLink(claim) || isTarget(claim)),
        );
    }
    return steps.map((step) => this.#resolveStep(step));
  }

  #resolveStep(step: ModelStep): ModelStep {
    const paths = Map.groupBy(step.claims, ({ key, configuredKey }) => getKeyPath(configuredKey ?? key));
    const names = [...paths].flatMap(([path, claims]) => {
      if (!path) return [];
      const real = this.#follow(path, step, claims);
      return real === path ? [] : [[path, real]];
    });
    if (names.length === 0) return step;
    return toModelStep({
      ...step.instance,
      realNames: { ...step.instance.realNames, ...Object.fromEntries(names) },
    });
  }

  /** Resolves `..` lexically, which differs from the kernel only if it follows another symbolic link. */
  #follow(configured: string, user: ModelStep, claims: readonly Claim[]): string {
    const followsLinks = claims.some((claim) => claim.followsLinks);
    // The host has already followed the links that do not change.
    const isResolved = claims.some(({ configuredKey }) => configuredKey !== undefined);
    let path = configured;
    for (let followed = 0; followed < maxSymlinks; followed += 1) {
      const key = pathKey(path);
      const own = followsLinks ? this.#links.at(key).filter(({ step }) => precedes(step, user)) : [];
      const link = [...this.#links.above(key), ...own].find(
        ({ step, claim }) => isLink(claim) && (step.isChanging || !isResolved),
      );
      if (link === undefined) return path;
      const location = getKeyPath(link.claim.key)!;
      const target = this.#links.at(link.claim.key).find(({ claim }) => isTarget(claim))?.claim.value;
      path = posix.resolve(
        location,
        "..",
        `${target ?? `${location} (target)`}${path.slice(location.length)}`,
      );
    }
    return configured;
  }
}

/**
 * @module Finds the steps whose claims cannot hold at the same time, so that they would never converge (G1). Two rules
 * cover all kinds: {@link contradicts} compares claims whose keys overlap, and the edits of one file are run on a copy of it.
 */

import { type Claim, expandEntries, getConfiguredKey, isFilePart, type PositionProblem } from "./claim.ts";
import { HostModel, precedes, type Step, type StepClaim } from "./host-model.ts";
import { getFileKey, getKeyPath, getObjectKey, getProperty, isSameKey, type Key } from "./key.ts";

/** Two claims of different steps, of which the first rules out the second. */
export interface Conflict<S extends Step> {
  /**
   * - `forbidden`: the first claim deletes the object of the second, or an object that contains it.
   * - `unlisted`: the first claim is exclusive, and its step does not claim the key of the second.
   * - `values`: no value satisfies both claims.
   * - `edits`: no content of a file satisfies both claims.
   */
  readonly reason: "forbidden" | "unlisted" | "values" | "edits";
  readonly first: StepClaim<S>;
  readonly second: StepClaim<S>;
  /** Set if both edits could hold, but the first one makes the position of the second one wrong. */
  readonly positionProblem?: PositionProblem | undefined;
}

/** What the search must know about steps besides their claims. */
export interface ConflictContext<S extends Step> {
  /** Checks whether a step gives way to a claim that contradicts what it delivers. */
  readonly isOverridden: (delivered: StepClaim<S>, other: StepClaim<S>) => boolean;
  /** Returns the content on which to try the edits of one file, or undefined if they cannot be compared yet. */
  readonly getContent: (edits: readonly StepClaim<S>[]) => Buffer | undefined;
}

const extendsBelow = ({ role, scope }: Claim): boolean => role === "forbids" || scope !== undefined;

const canRuleOut = (claim: Claim): boolean =>
  extendsBelow(claim) || (claim.value ?? claim.accepts ?? claim.entries) !== undefined;

/** Returns the reason why a claim rules out another claim on the same object or on a part of it, if it does. */
function contradicts(
  { step, claim: outer }: StepClaim,
  other: StepClaim,
): Conflict<Step>["reason"] | undefined {
  const inner = other.claim;
  if (inner.role === "forbids" || isFilePart(outer) || isFilePart(inner)) return undefined;
  const property = getProperty(inner.key);
  if (outer.role === "forbids") return property === getProperty(outer.key) ? "forbidden" : undefined;
  if (property !== getProperty(outer.key)) return undefined;
  if (outer.key.length < inner.key.length) {
    if (outer.scope === undefined || outer.except?.(inner.key)) return undefined;
    // A recursion also spares the target of an excepted link.
    if (outer.scope === "recursive" && outer.except?.(getConfiguredKey(inner))) return undefined;
    if (outer.scope === "exclusive") {
      // A step that only needs an object to be empty does not mind what is added after it has run.
      const isHarmless = outer.role === "needs" && (inner.role === "needs" || !precedes(other.step, step));
      return isHarmless || step.claims.some(({ key }) => isSameKey(key, inner.key)) ? undefined : "unlisted";
    }
  }
  return haveCommonValue(outer, inner) ? undefined : "values";
}

/** Unlike `acceptsValue`, this is symmetric: if only one claim has `accepts`, that test alone decides. */
function haveCommonValue(a: Claim, b: Claim): boolean {
  if (a.value === b.value) return true;
  if (a.accepts === undefined && b.accepts === undefined)
    return a.value === undefined || b.value === undefined;
  const accepts = (one: Claim, other: Claim) =>
    other.value === undefined || one.accepts?.(other.value, other) !== false;
  return accepts(a, b) && accepts(b, a);
}

/**
 * The number of edits that may be run for each added one. If steps are added one at a time, running all edits of a file for
 * each of them would take quadratic time.
 */
const maxEditsPerAddition = 33;

/** Finds the conflicts among the steps on one host. They can be added all at once, or one at a time in any order. */
export class ConflictFinder<S extends Step> {
  readonly #context: ConflictContext<S>;
  readonly #all = new HostModel<S>();
  /** Claims that only require an object to exist, such as the owner of a thousand files, are compared with these alone. */
  readonly #restrictions = new HostModel<S>();

  constructor(context: ConflictContext<S>) {
    this.#context = context;
  }

  /**
   * Adds steps, and returns their conflicts with each other and with the steps that were added before. Each pair of steps
   * and each claim is reported at most once. A step whose condition is unknown is ignored.
   */
  add(steps: readonly S[]): readonly Conflict<S>[] {
    const certain = steps.filter(({ isCertain }) => isCertain);
    const [rivals, reported] = [new Map<S, Set<S>>(), new Set<Claim>()];
    return [...certain.flatMap((step) => this.#addStep(step)), ...this.#compareEdits(certain)].filter(
      ({ first, second }) => {
        if (rivals.get(first.step)?.has(second.step) || rivals.get(second.step)?.has(first.step))
          return false;
        rivals.getOrInsertComputed(first.step, () => new Set()).add(second.step);
        const isRepeated = reported.has(first.claim) || reported.has(second.claim);
        reported.add(first.claim).add(second.claim);
        return !isRepeated;
      },
    );
  }

  #addStep(step: S): readonly Conflict<S>[] {
    const claims = step.claims.filter(({ isInitialOnly }) => !isInitialOnly);
    const conflicts = claims
      .flatMap((claim) =>
        claim.entries && this.#isEntered(claim.key) ? [claim, ...expandEntries(claim)] : claim,
      )
      .flatMap((claim) => this.#findFirstConflict({ step, claim }) ?? []);
    this.#all.add(step, claims);
    this.#restrictions.add(step, claims.filter(canRuleOut));
    // An exception to an exclusive claim would not resolve another conflict of the same steps, so that one comes first.
    return conflicts.sort((a, b) => Number(a.reason === "unlisted") - Number(b.reason === "unlisted"));
  }

  /** Checks whether any claim reaches into a directory. Otherwise, its entries need not be listed. */
  #isEntered(key: Key): boolean {
    const around = [...this.#restrictions.above(key), ...this.#restrictions.at(key)];
    return around.some(({ claim }) => extendsBelow(claim)) || this.#all.below(key).length > 0;
  }

  #findFirstConflict(added: StepClaim<S>): Conflict<S> | undefined {
    const { claim } = added;
    const { key } = claim;
    if (isFilePart(claim))
      return findFirst(this.#all.at(getFileKey(key)), (other) => this.#compare(other, added));
    const peers = (canRuleOut(claim) ? this.#all : this.#restrictions).at(key);
    const hasParts = extendsBelow(claim) || claim.edit !== undefined;
    return (
      findFirst(peers, (other) => this.#compare(other, added) ?? this.#compare(added, other)) ??
      findFirst(this.#restrictions.above(key), (other) => this.#compare(other, added)) ??
      findFirst(hasParts ? this.#all.below(key) : [], (other) => this.#compare(added, other))
    );
  }

  #compare(first: StepClaim<S>, second: StepClaim<S>): Conflict<S> | undefined {
    if (!canConflict(first, second)) return undefined;
    const reason =
      contradicts(first, second) ?? (overwritesEdit(first.claim, second.claim) ? "edits" : undefined);
    const givesWay = (one: StepClaim<S>, other: StepClaim<S>) =>
      one.claim.role === "delivers" && this.#context.isOverridden(one, other);
    return reason === undefined || givesWay(first, second) || givesWay(second, first)
      ? undefined
      : { reason, first, second };
  }

  /** Returns at most one conflict for each file that the added steps edit. */
  #compareEdits(steps: readonly S[]): readonly Conflict<S>[] {
    const added = new Set(steps);
    const files = Map.groupBy(
      steps.flatMap(({ claims }) => claims.filter(isFilePart)),
      ({ key }) => getKeyPath(key),
    );
    return [...files.values()].flatMap((claims): readonly Conflict<S>[] => {
      const file = getFileKey(claims[0]!.key);
      const edits = this.#all
        .below(file)
        .filter(({ claim }) => isFilePart(claim) && isSameKey(getFileKey(claim.key), file));
      const changing = edits.find(({ step }) => step.isChanging);
      if (changing === undefined || edits.every(({ step }) => step === changing.step)) return [];
      const content =
        edits.length > claims.length * maxEditsPerAddition ? undefined : this.#context.getContent(edits);
      const conflict = content && findIncompatibleEdits(edits, content);
      if (conflict === undefined) return [];
      const { first, second } = conflict;
      const isNew = added.has(first.step) || added.has(second.step);
      return isNew && canConflict(first, second) ? [conflict] : [];
    });
  }
}

/** If neither step changes, the host satisfies both, which proves that their claims can hold together. */
const canConflict = (a: StepClaim, b: StepClaim): boolean =>
  a.step !== b.step &&
  (a.step.isChanging || b.step.isChanging) &&
  !a.claim.isInitialOnly &&
  !b.claim.isInitialOnly;

function findFirst<T, R>(items: readonly T[], select: (item: T) => R | undefined): R | undefined {
  for (const item of items) {
    const result = select(item);
    if (result !== undefined) return result;
  }
  return undefined;
}

const empty = Buffer.alloc(0);

/** Checks whether one claim is on the whole content of a file, and the other would change that content. */
function overwritesEdit(whole: Claim, part: Claim): boolean {
  if (
    whole.edit === undefined ||
    !isFilePart(part) ||
    !isSameKey(getObjectKey(whole.key), getFileKey(part.key))
  )
    return false;
  const content = whole.edit(empty);
  return content === undefined || part.edit!(content)?.equals(content) === false;
}

/** Returns two edits of a file that undo or prevent each other, in the order in which they run. */
function findIncompatibleEdits<S extends Step>(
  edits: readonly StepClaim<S>[],
  content: Buffer,
): Conflict<S> | undefined {
  // A step has more predecessors than every step that it depends on.
  const rank = ({ step }: StepClaim<S>) => step.order?.predecessors.length ?? 0;
  const ordered = edits.toSorted((a, b) => rank(a) - rank(b));
  // An edit that the file refuses may be prevented by the part that another step has already written.
  const isRefused = ({ step, claim }: StepClaim<S>) => step.isChanging && claim.edit!(content) === undefined;
  const conflict = runEdits(ordered, content);
  if (conflict !== undefined || !ordered.some(isRefused)) return conflict;
  const inEmptyFile = runEdits(ordered, empty);
  // A position in an empty file proves nothing about the real file, which the step checks itself.
  return inEmptyFile?.positionProblem === undefined ? inEmptyFile : undefined;
}

/** Applies edits in order, and returns the first two that cannot both hold. */
function runEdits<S extends Step>(
  editors: readonly StepClaim<S>[],
  original: Buffer,
): Conflict<S> | undefined {
  const applied: { readonly editor: StepClaim<S>; readonly content: Buffer }[] = [];
  let content = original;
  for (const editor of editors) {
    const edit = editor.claim.edit!;
    const edited = edit(content);
    if (edited !== undefined) {
      content = edited;
      applied.push({ editor, content });
    } else if (edit(original) !== undefined) {
      const first = applied.find((one) => edit(one.content) === undefined)!.editor;
      return {
        reason: "edits",
        first,
        second: editor,
        positionProblem: editor.claim.checkPosition?.(content),
      };
    }
  }
  for (const [i, { editor, content: afterOwnEdit }] of applied.entries()) {
    const holdsIn = (text: Buffer) => editor.claim.edit!(text)?.equals(text) === true;
    if (afterOwnEdit === content || holdsIn(content) || !holdsIn(afterOwnEdit)) continue;
    const second = applied.slice(i + 1).find((later) => !holdsIn(later.content))!.editor;
    return { reason: "edits", first: editor, second };
  }
  return undefined;
}

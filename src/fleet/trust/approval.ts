/** @module Signs and verifies the approval of a plan. */
import { wildcardRegExp } from "../../lang/regexp/glob.ts";
import type { Approval, RunReference } from "../run/protocol.ts";
import type { Signer } from "./signer.ts";
import { TrustError } from "./trust-error.ts";
import { type SignerIdentity, verifySignature } from "./verify-signature.ts";

export interface ApprovalVerification {
  readonly approval: Approval;
  readonly run: RunReference;
  /** The path of the `allowed_signers` file. */
  readonly allowedSigners: string;
  /** The approval of the schedule that has started the run. It covers any plan of that run. */
  readonly standingApproval?: string | undefined;
  /** The signer of the run's bundle. */
  readonly author: SignerIdentity;
  /** Whether the approver must share neither the key nor a principal with the author. A function is called only for a self-approval. */
  readonly requiresSecondPerson: boolean | (() => Promise<boolean>);
}

const formatApproval = (
  { id, workspace, bundle }: RunReference,
  { plan, stage }: Omit<Approval, "signature">,
): string => `${JSON.stringify({ format: 1, run: id, workspace, bundle, plan, stage })}\n`;

const formatStandingApproval = ({ workspace, bundle }: Pick<RunReference, "workspace" | "bundle">): string =>
  `${JSON.stringify({ format: 1, standing: true, workspace, bundle })}\n`;

/**
 * Approves all runs of a schedule's bundle in advance, and returns the signature.
 * @throws TrustError if the key cannot be used
 */
export const signStandingApproval = (signer: Signer, workspace: string, bundle: string): Promise<string> =>
  signer.sign("approval", formatStandingApproval({ workspace, bundle }));

/**
 * Approves one plan of one run.
 *
 * @param plan the digest of the combined plan, computed from the plan that the user has seen
 * @param stage the stage that waits for the approval, which is 0 except after a canary batch
 * @throws TrustError if the key cannot be used
 */
export async function signApproval(
  signer: Signer,
  run: RunReference,
  plan: string,
  stage = 0,
): Promise<Approval> {
  const subject = { plan, ...(stage > 0 && { stage }) };
  return { ...subject, signature: await signer.sign("approval", formatApproval(run, subject)) };
}

/**
 * Verifies that an allowed signer has approved `approval.plan` for this run, and returns the approver. The caller must
 * still check that the plan that it applies has this digest.
 *
 * @throws TrustError if the approval is refused
 */
export async function verifyApproval({
  approval,
  run,
  allowedSigners,
  author,
  standingApproval,
  requiresSecondPerson,
}: ApprovalVerification): Promise<SignerIdentity> {
  const approver = await verifySignature({
    purpose: "approval",
    message:
      approval.signature === standingApproval ? formatStandingApproval(run) : formatApproval(run, approval),
    signature: approval.signature,
    allowedSigners,
  });
  if ("problem" in approver)
    throw new TrustError(
      "approval-not-trusted",
      "Approval is not trusted",
      `The approval of run ${run.id} was refused. ${approver.problem} An approval is valid for only one plan of one run, and must be signed with an allowed key.`,
    );
  if (
    isSamePerson(author, approver) &&
    (typeof requiresSecondPerson === "function" ? await requiresSecondPerson() : requiresSecondPerson)
  )
    throw new TrustError(
      "self-approval",
      "Run must be approved by a second person",
      `Run ${run.id} was started by ${author.principal} and approved by ${approver.principal}, who share a key or a principal. This worker requires an approval from another person.`,
    );
  return approver;
}

/** A principal in `allowed_signers` can be a pattern, whose key can sign as every principal that matches. */
const isSamePerson = (author: SignerIdentity, approver: SignerIdentity): boolean =>
  author.fingerprint === approver.fingerprint ||
  author.principals.some((one) =>
    approver.principals.some((other) => wildcardRegExp(one).test(other) || wildcardRegExp(other).test(one)),
  );

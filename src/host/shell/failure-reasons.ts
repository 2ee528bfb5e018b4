/**
 * @module Classifies the reason why a path could not be read or changed.
 *
 * Host scripts report a reason as one line of text, which is also shown to the user. The phrases below are therefore part of the
 * protocol between those scripts and this program, and this module is the only place that may search for them. TypeScript code
 * builds reasons from the constants. The test beside this file fails if a shell script no longer prints them.
 */

/** The phrases by which a reason is classified. */
export const reasonPhrases = {
  /** `go.sh` does not follow a symbolic link. */
  linkNotFollowed: ", which is not followed",
  /** Follows {@link reasonPhrases.linkNotFollowed} if an untrusted user controls the link. */
  linkUntrusted: ", because ",
  /** `ancestors.sh` found a path that leads from a directory of one user to a directory of another. */
  unsafeTransition: "cannot be reached safely: ",
  /** The effective user lacks search permission on a parent directory. */
  searchDenied: "may not search",
  /** The query failed, timed out or returned an unexpected response. */
  queryFailed: "could not be looked at",
} as const;

const { linkNotFollowed, linkUntrusted, unsafeTransition, searchDenied, queryFailed } = reasonPhrases;

/** Returns whether a path was refused because another user could redirect it. */
export const isUnsafePath = (reason: string): boolean =>
  reason.includes(`${linkNotFollowed}${linkUntrusted}`) || reason.includes(unsafeTransition);

/** Returns whether the effective user lacks search permission on a parent directory of the path. */
export const isSearchDenied = (reason: string): boolean => reason.includes(searchDenied);

/** Returns whether the path could not be inspected, so that the type of the object there is unknown. */
export const isInspectionFailure = (reason: string): boolean =>
  reason.includes(queryFailed) || isSearchDenied(reason);

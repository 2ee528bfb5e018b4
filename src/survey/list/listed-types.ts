/** @module Names the resource types that `terraform query` can list. Every plan loads it, so it imports nothing. */

export const listedTypes = [
  "conn3x_authorized_key",
  "conn3x_group",
  "conn3x_package",
  "conn3x_service",
  "conn3x_user",
] as const;

export type ListedType = (typeof listedTypes)[number];

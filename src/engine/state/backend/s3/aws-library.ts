/**
 * @module The parts of the AWS SDK that the `s3` backend uses. This module is a separate bundle, so load it only with
 * `import()`, and import only types from the SDK elsewhere.
 */
export {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
} from "@aws-sdk/client-s3";
export {
  AssumeRoleCommand,
  AssumeRoleWithWebIdentityCommand,
  GetCallerIdentityCommand,
  STSClient,
} from "@aws-sdk/client-sts";
export { fromHttp, fromIni, fromInstanceMetadata } from "@aws-sdk/credential-providers";
export { externalDataInterceptor, parseKnownFiles } from "@smithy/core/config";

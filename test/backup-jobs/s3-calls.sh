#!/bin/bash
# A backup job that uses what S3 offers besides plain uploads. The backup that is restored has gone through both clients and three copies.
set -euxo pipefail
export AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=tulip-key AWS_DEFAULT_REGION=eu-central-1
export RCLONE_S3_PROVIDER=AWS RCLONE_S3_ENV_AUTH=true RCLONE_S3_REGION=eu-central-1 RCLONE_S3_LOCATION_CONSTRAINT=eu-central-1
api() { aws s3api "$1" --bucket shop --output text "${@:2}"; }
refused() { if "${@:2}" 2>refusal; then return 1; else grep "$1" refusal; fi; }
cd "$(mktemp -d)"
tar -cf data.tar -C /var/lib/docker/volumes/shop_data/_data .
echo note >note

# Regions. rclone creates the bucket before each upload.
rclone copyto note :s3:shop/staging/note --s3-storage-class STANDARD_IA --s3-server-side-encryption AES256
api create-bucket --create-bucket-configuration LocationConstraint=eu-central-1
[ "$(api get-bucket-location)" = eu-central-1 ]

# Classes and encryption, in one part and in several.
aws s3 cp --quiet note 's3://shop/staging/a nöte' --sse AES256 --storage-class GLACIER
aws s3 cp --quiet data.tar s3://shop/staging/1.tar --sse aws:kms --sse-kms-key-id alias/shop --storage-class STANDARD_IA
[ "$(api head-object --key staging/1.tar --query '[StorageClass, ServerSideEncryption]' | xargs)" = 'STANDARD_IA aws:kms' ]
rclone settier ONEZONE_IA :s3:shop/staging/note
[ "$(api head-object --key staging/note --query StorageClass)" = ONEZONE_IA ]

# Tags and checksums.
api put-object --key staging/tagged --body note --tagging 'keep=7&by=cron' --checksum-algorithm SHA256
[ "$(api get-object-tagging --key staging/tagged --query TagSet | xargs)" = 'keep 7 by cron' ]
[ "$(api head-object --key staging/tagged --checksum-mode ENABLED --query ChecksumSHA256 | base64 -d | od -An -tx1 | tr -d ' \n')  -" = "$(sha256sum <note)" ]
api delete-object-tagging --key 'staging/a nöte'
api put-object-tagging --key staging/1.tar --tagging 'TagSet=[{Key=keep,Value=30}]'
refused NoSuchKey api put-object-tagging --key staging/missing --tagging 'TagSet=[]'

# Copies of an object that has several parts. Newer versions of `aws s3 cp` send the condition, too.
aws s3 cp --quiet s3://shop/staging/1.tar s3://shop/staging/2.tar
refused PreconditionFailed api copy-object --copy-source shop/staging/2.tar --key staging/3.tar --copy-source-if-match '"0-3"'
api copy-object --copy-source shop/staging/2.tar --key staging/3.tar --copy-source-if-match "$(api head-object --key staging/2.tar --query ETag)"
[ "$(api get-object-tagging --key staging/3.tar --query TagSet | xargs)" = 'keep 30' ]
rclone copyto :s3:shop/staging/3.tar :s3:shop/nightly/data.tar --s3-copy-cutoff 5M --s3-storage-class STANDARD_IA

# Swift alone would replace the backup with this request's XML.
refused NotImplemented api put-object-legal-hold --key nightly/data.tar --legal-hold Status=ON

# Batch deletes.
api delete-objects --delete 'Objects=[{Key=staging/1.tar},{Key=staging/2.tar},{Key=staging/3.tar}]'
s3cmd del --recursive s3://shop/staging/tag
[ "$(rclone lsf :s3:shop/staging | xargs)" = 'a nöte note' ]

---
# Known messages of the API, besides those in the agent role's file. The first match wins.
# docs/add-a-check.md describes the keys. Run `make generate` after a change.
messages:
  - id: application_not_started
    pattern:
      - Exception sending context initialized event
      - startup failed due to previous errors
  - id: cluster_start_failed
    pattern: Failure in Cluster startup
  - id: tunnel_key_failed
    pattern: Failed to generate tunnel key
  - id: out_of_memory
    pattern: OutOfMemoryError

# The API logs these for requests without a token or with a wrong password, including ours.
harmless:
  - auth error occurred
  - No token was passed in
  - InvalidCredentialsException
  - 'KeystoneClient: keystone login creds not found'
  - 'KeystoneClient: Token not found'
  # A client asked for something that does not exist, exists already, or is invalid.
  - NotFoundHttpException
  - ConflictHttpException
  - BadRequestHttpException

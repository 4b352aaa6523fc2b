---
# Known messages of the API, besides those in the agent role's file. The first match wins.
# docs/reference/check-keys.md describes the keys. Run `make generate` after a change.
messages:
  - id: application_not_started
    pattern:
      - Exception sending context initialized event
      - startup failed due to previous errors
  - id: cluster_start_failed
    pattern: Failure in Cluster startup
  - id: tunnel_key_failed
    pattern: Failed to generate tunnel key
    lost: ports cannot be created
  - id: vtep_sync_failed  # overlay.vtep.synced weighs it against the traffic through that VTEP
    pattern: Failed to sync new bindings
    routine: true
  - id: client_hung_up
    pattern: [EofException, ClientAbortException]
    exception: 'Eof|ClientAbort|(?:IO|Socket)Exception: (?:Broken pipe|Connection reset)'
    routine: true

harmless:
  # A request without a token or with a wrong password, including ours.
  - exception: InvalidCredentialsException|InvalidTokenException
  - pattern: [No token was passed in, auth error occurred, 'KeystoneClient: keystone login creds not found', 'KeystoneClient: Token not found']
    exception: (?:Auth|KeystoneBadCreds)Exception|.* status of 4|$
  # A client requested something that does not exist, exists already, or is invalid.
  - exception: (?:NotFound|Conflict|BadRequest)HttpException

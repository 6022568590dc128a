version: v2
modules:
  - path: src/main/proto
lint:
  use:
    - STANDARD
breaking:
  use:
    - FILE
  except:
    # The releases up to 0.4.0 have no go_package. The build of api/examples/go fails if it changes.
    - FILE_SAME_GO_PACKAGE

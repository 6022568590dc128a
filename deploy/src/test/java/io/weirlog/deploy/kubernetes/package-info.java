/// Tests of the chart and the image on a real Kubernetes. `deploy/kubernetes/README.md` says how to run them.
@NullMarked
package io.weirlog.deploy.kubernetes;

import org.jspecify.annotations.NullMarked;

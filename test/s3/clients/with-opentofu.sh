# Sourced by clients.sh. Keeps OpenTofu's state in a bucket, and checks that its lock excludes a second run.
# terraform_data is built in, so no provider is downloaded.

tofu() { command "$TOFU" -chdir="$1" "${@:2}"; }
has_lock_file() { [[ $(aws s3 ls --recursive s3://opentofu) == *.tflock* ]]; }

command "$TOFU" version | sed -n 1p
aws s3 mb s3://opentofu
for checkout in first second; do
  mkdir $checkout
  echo "$RECIPE" >$checkout/backend.tf
  cat >$checkout/main.tf <<'END'
variable "value" {}
resource "terraform_data" "example" {
  input = var.value
  provisioner "local-exec" {
    command = "touch ../applying; while [ -e ../applying ]; do sleep 0.1; done"
  }
}
output "value" { value = terraform_data.example.output }
END
  tofu $checkout init -input=false >/dev/null
done

# The first run holds the lock until the file `applying` is removed.
trap 'rm -f applying' EXIT
tofu first apply -auto-approve -var value=one >/dev/null &
first_run=$!
wait_until $first_run test -e applying
has_lock_file
must_fail tofu second plan -var value=two >refused.log 2>&1
grep -q PreconditionFailed refused.log
rm applying
wait $first_run
must_fail has_lock_file
[[ $(aws s3api head-object --bucket opentofu --key terraform.tfstate) == *AES256* ]]

[ "$(tofu second output -raw value)" = one ]
tofu second apply -auto-approve -var value=two >/dev/null
[ "$(tofu first output -raw value)" = two ]
tofu first destroy -auto-approve -var value=two >/dev/null
remaining=$(tofu second state list)
[ -z "$remaining" ]

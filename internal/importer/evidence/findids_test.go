package evidence

import (
	"strings"
	"testing"

	"hotslot/sim/wire"
)

func TestReadableNamesAreKept(t *testing.T) {
	names := strings.Fields(
		`user:1234:profile key:000000012345 bull:thumbnails:completed {acme}:leaderboard:2026-12-26T12:30
		spring:session:sessions:expires getUserProfileById HTTPResponseCache XMLHttpRequest APIKeyRateLimit
		RATE_LIMIT_EXCEEDED celery-task-meta-7 _kombu.binding.celeryev laravel_database_cache:users
		sidekiq:stat:processed:2026-12-26 rq:wip:default views.decorators.cache.cache_page
		/api/v2/products/42/reviews?page=3&sort=price_desc thumb:1920x1080 oauth2client s3bucket ec2instance
		k8s-prod-us-east-1a i18n:zh-CN:msgs sha256sum utf8mb4 x86_64 order20261226 SKU123456789 2026Q4
		cfg_jwt_tmp_mgr internationalization usersessioncache leaderboardweeklyglobal
		warenkorb:benutzereinstellungen yonghu:dingdanxiangqing корзина:пользователь 用户:购物车
		ratelimit:203.0.113.7 page:%2Fhome lodash@4.17.21 go-redis(,go1.24.2) GlidePy
		com.example.billing.InvoiceService::findAllByCustomerId __keyspace@0__:orders asynq:{default}:pending
		iPhone15ProMax
		georadiusbymember_ro bf.mexists cms.initbydim tdigest.byrevrank zrangebylex hpexpiretime`)
	for _, name := range append(names, wire.Names()...) {
		if got := withoutIDs(name); got != name {
			t.Errorf("%s became %s", name, got)
		}
	}
}

// The words around an ID are kept, and punctuation at its edges is not.
func TestBoundsOfIDs(t *testing.T) {
	for name, want := range map[string]string{
		"sess:s-NOn-WnnU6HU9CtQQfQr5adj6rvuI-9":                  "sess:***",
		"sess:{acme}:-RlKQWP15yO_RbmzbwnND3FS-vmCaUg_":           "sess:{acme}:***",
		"user_session_RlKQWP15yO_RbmzbwnND3FS_lock":              "user_session_***_lock",
		"/api/v2/users/507f1f77bcf86cd799439011/orders/5":        "/api/v2/users/***/orders/5",
		"celery-task-meta-12345678-abcd-4321-face-000000000042":  "celery-task-meta-***",
		"cart:{ann.o'neil+shop@mail.example.co.uk}:items":        "cart:{***}:items",
		"login?user=ann%40example.com&token=q8Zr3LmX0aT7vB2nK==": "login?user=***&token=***",
		"otp:+14155550123":                                            "otp:***",
		"blob:\x9f\x01k\xe3-\x80Q\xfe:meta":                           "blob:***:meta",
		"jwt:eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.dBjftJeZ4CVP-mB92K": "jwt:***",
	} {
		if got := withoutIDs(name); got != want {
			t.Errorf("%q became %q, want %q", name, got, want)
		}
	}
}
